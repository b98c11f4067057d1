variable "python" {}
variable "plugin" {}

job "storage" {
  group "plugin" {
    task "serve" {
      driver = "raw_exec"
      config {
        command = var.python
        args    = [var.plugin]
      }
      csi_plugin {
        id   = "disks"
        type = "monolith"
      }
    }
  }
}
