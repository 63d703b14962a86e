/** The `~/.bashrc` of new users, reduced to the settings that are visible in a terminal. */
import { type FolderEntry, file, folder } from "../../files/layer.js";

const DEBIAN = `\
# ~/.bashrc: bash runs this before you type.
HISTCONTROL=ignoreboth
HISTSIZE=1000
HISTFILESIZE=2000
if [ -x /usr/bin/dircolors ]; then
    eval "$(dircolors -b)"
    alias ls='ls --color=auto'
fi
`;
const UBUNTU = `\
${DEBIAN}alias grep='grep --color=auto'
alias ll='ls -alF'
alias la='ls -A'
alias l='ls -CF'
`;

export const DEBIAN_SKEL: FolderEntry = folder({ etc: folder({ skel: folder({ ".bashrc": file(DEBIAN) }) }) });
/** Unlike Debian, Ubuntu also gives root this `.bashrc`. */
export const UBUNTU_SKEL: FolderEntry = folder({
  etc: folder({ skel: folder({ ".bashrc": file(UBUNTU) }) }),
  root: folder({ ".bashrc": file(UBUNTU) }, { mode: 0o700 }),
});
