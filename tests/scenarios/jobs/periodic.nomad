job "periodic" {
  type = "batch"
  meta { team = "a" }
  periodic { crons = ["0 3 1 1 *"] }
  group "group" {
    task "task" {
      driver = "raw_exec"
      config { command = "/bin/true" }
    }
  }
}
