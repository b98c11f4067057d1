job "letter" {
  type = "batch"
  parameterized {}
  group "work" {
    task "write" {
      driver = "raw_exec"
      config {
        command = "/bin/true"
      }
    }
  }
}
