job "yearly" {
  type = "batch"
  periodic {
    cron = "@yearly"
  }
  group "work" {
    task "write" {
      driver = "raw_exec"
      config {
        command = "/bin/true"
      }
    }
  }
}
