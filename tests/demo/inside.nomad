# A container of an image in an archive (pack_busybox.sh), which says what it sees.
variable "driver" { default = "docker" }
variable "archive" {}

job "inside" {
  type = "batch"

  group "shell" {
    task "look" {
      driver = var.driver

      artifact {
        source = "file://${var.archive}"
        options { archive = false }
      }

      config {
        image        = "shell:1"
        load         = "shell.tar"
        command      = "sh"
        args         = ["-c", "echo I am $(hostname), and these are all my processes:; ps"]
        network_mode = "none"
      }
    }
  }
}
