job "greedy" {
  type     = "system"
  priority = 90
  group "all" {
    task "take" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["1000"]
      }
      resources {
        cpu = 4000
      }
    }
  }
}
