// The requirements depend on the Kubernetes version, so upstream.mjs supplies them with -modfile.
module mockube/scripts/facts
