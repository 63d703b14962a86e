export const NANO_HELP = `\
 ^X leaves this help. The arrow keys move it.

 ^ means the Ctrl key, M- the Alt key: M-U is Alt and U.
 Esc, and then U, does the same.

 ^O       save the file under a name that you can change
 ^S       save the file
 ^X       leave nano; it asks whether to save
 ^R       insert another file

 ^K       cut the line, or what is marked
          several ^K one after the other keep all lines
 M-6      copy the line, or what is marked
 ^U       paste
 M-A      begin to mark text, or stop
 M-U      undo
 M-E      redo

 ^W       search; M-W goes to the next match
 ^\\       replace
 ^/       go to a line
 M-\\ M-/  go to the first line, or the last one
 ^Left    go to the word before; ^Right to the next one
 ^C       say where the cursor is
 M-N      show the numbers of lines, or hide them
`;
