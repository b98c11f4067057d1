# SPDX-License-Identifier: MPL-2.0
# Reads the names of sources and says which objects they make: "object:file:file:...".
# The product is grouped by the first two levels of folders, up to `most` files at a time; tests by their own folder, up
# to `most_tests`. What tests share is not grouped, as it opens namespaces that would clash, nor are the files named in
# `apart`. Beside each group stands a list of its files, written when it changes, so that one that went away is
# compiled out.
function folder_of(file,    levels) {
  sub("/[^/]*$", "", file)
  return file !~ "^tests/" && split(file, levels, "/") > 2 ? levels[1] "/" levels[2] : file
}
function object_of(file,    folder, size, group) {
  folder = folder_of(file)
  size = file ~ "^tests/" ? most_tests : most
  # Files that stand apart are counted too: the other groups stay as they are when one leaves.
  if (file !~ "^tests/" || file ~ "_test[.]cpp$") group = 1 + int((counted[folder]++) / size)
  if (group && most > 1 && !index(" " apart " ", " " file " ")) return folder "/together-" group
  sub("[.]cpp$", "", file)
  return file
}
function keep_list(object,    list, before, folder) {
  list = out "/" object ".files"
  getline before < list
  close(list)
  if (before == files[object]) return
  folder = list; sub("/[^/]*$", "", folder)
  system("mkdir -p " folder)
  print files[object] > list
  close(list)
}
{
  object = object_of($0)
  if (!(object in files)) order[++last] = object
  files[object] = files[object] ":" $0
}
END {
  for (i = 1; i <= last; ++i) {
    print order[i] ".o" files[order[i]]
    if (order[i] ~ "/together-[0-9]+$") keep_list(order[i])
  }
}
