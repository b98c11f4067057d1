variable "type" {}
variable "source" {}

job "user" {
  group "work" {
    volume "data" {
      type            = var.type
      source          = var.source
      sticky          = var.type == "host"
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
    task "wait" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["1000"]
      }
    }
  }
}
