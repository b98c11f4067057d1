# SPDX-License-Identifier: MPL-2.0
# Reads the sorted names of sources and prints one line for each object: "object:source:source:...".
#
#   depth       product files are grouped by so many levels of their folder; tests by their own folder
#   test_depth  if set, unit tests are grouped by so many levels
#   most        files of the product in a group; most_tests: the same for tests
#   apart       files that are compiled alone
#   mutated     files whose groups get another name, and so other flags
#   out         if set, the build folder: each group's list of files is kept there, and is rewritten when it
#               changes, so that a file that went away is compiled out
#
# Only the names of groups contain a dash.
# A feature has groups of its own, so that an edit of it compiles little else.
function capped(count, limit, least) {
  if (limit < least) limit = least
  return count < limit ? count : limit
}
function folder_of(file,    levels, count, least, i, folder) {
  count = split(file, levels, "/") - 1
  least = levels[2] == "features" ? 3 : levels[4] == "features" ? 5 : 0
  if (levels[1] == "cli" && depth < 3 && !least) return "cli"
  if (levels[1] != "tests") count = capped(count, depth, least)
  if (test_depth && file ~ "^tests/unit/") count = capped(count, test_depth, least)
  folder = levels[1]
  for (i = 2; i <= count; ++i) folder = folder "/" levels[i]
  return folder
}
function listed(list, file) { return index(" " list " ", " " file " ") }
# The name that the groups of this file begin with, or "" if it is compiled alone. Helpers of tests open
# namespaces that would clash, and other programs link some of them singly.
function family_of(file) {
  if (listed(apart, file)) return ""
  if (file ~ "_test[.]cpp$") return folder_of(file) "/tests-"
  if (file ~ "^tests/" && file !~ "^tests/sim/") return ""
  return folder_of(file) "/group-"
}
function keep_list(object,    list, before, folder) {
  list = out "/" object ".files"
  getline before < list
  close(list)
  if (before == members[object]) return
  folder = list
  sub("/[^/]*$", "", folder)
  system("mkdir -p " folder)
  print members[object] > list
  close(list)
}
{
  sources[NR] = $0
  family[NR] = family_of($0)
  ++size[family[NR]]
}
END {
  # The groups of a family are of equal size.
  for (i = 1; i <= NR; ++i) {
    name = family[i]
    if (name == "") continue
    limit = sources[i] ~ "^tests/" ? most_tests : most
    groups = int((size[name] + limit - 1) / limit)
    group[i] = name (1 + int(taken[name]++ * groups / size[name]))
    if (listed(mutated, sources[i])) mutable[group[i]] = 1
  }
  for (i = 1; i <= NR; ++i) {
    object = group[i] (group[i] in mutable ? "-mutable" : "")
    if (group[i] == "") object = substr(sources[i], 1, length(sources[i]) - 4)
    if (!(object in members)) order[++last] = object
    members[object] = members[object] ":" sources[i]
  }
  for (i = 1; i <= last; ++i) {
    print order[i] ".o" members[order[i]]
    if (out != "" && order[i] ~ "-") keep_list(order[i])
  }
}
