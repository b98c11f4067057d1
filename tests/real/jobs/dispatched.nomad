job "dispatched" {
  type = "batch"
  meta = { "pack.name" = "shop" }
  parameterized {}
  group "group" {
    task "task" {
      driver = "raw_exec"
      config { command = "/bin/true" }
    }
  }
}
