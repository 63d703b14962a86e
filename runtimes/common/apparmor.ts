import { readHead } from "../../host/files/read-head.js";

/** Whether AppArmor forbids unprivileged user namespaces, which is Ubuntu's default since 24.04. */
export const areUserNamespacesRestricted = (): boolean =>
  readHead("/proc/sys/kernel/apparmor_restrict_unprivileged_userns", 1) === "1";

export const APPARMOR_REMEDY =
  "`sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0` allows it until the next reboot, for all programs on the machine";
