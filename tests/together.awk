# SPDX-License-Identifier: MPL-2.0
# Reads the names of sources and says which objects they make: "object:file:file:...". Up to `most` files of a folder
# are compiled as one; what tests share is not, as it opens namespaces that would clash, nor are the files
# named in `apart`. Beside each such object stands
# a list of its files, written when it changes, so that one that went away is compiled out.
{
  folder = $0; sub("/[^/]*$", "", folder)
  object = $0; sub("[.]cpp$", "", object)
  if (most > 1 && !index(" " apart " ", " " $0 " ") && ($0 !~ "^tests/" || $0 ~ "_test[.]cpp$"))
    object = folder "/together-" int(1 + (grouped[folder]++) / most)
  if (!(object in files)) order[++last] = object
  files[object] = files[object] ":" $0
}
END {
  for (i = 1; i <= last; ++i) {
    object = order[i]
    print object ".o" files[object]
    if (object !~ "/together-[0-9]+$") continue
    list = out "/" object ".files"
    before = ""
    getline before < list
    close(list)
    if (before == files[object]) continue
    folder = list; sub("/[^/]*$", "", folder)
    system("mkdir -p " folder)
    print files[object] > list
    close(list)
  }
}
