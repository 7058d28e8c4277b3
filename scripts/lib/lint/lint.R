# Prints what lintr finds in the files that are its arguments, and fails if it finds anything.

options(lintr.linter_file = normalizePath(".lintr"))
lints <- unlist(lapply(commandArgs(trailingOnly = TRUE), lintr::lint), recursive = FALSE)
for (lint in lints) print(lint)
quit(status = length(lints) > 0)
