job "verdict" {
  type = "batch"
  parameterized {
    meta_required = ["code"]
  }
  meta {
    files = join(",", fileset(".", "verdict.*"))
  }
  group "work" {
    restart {
      attempts = 0
    }
    reschedule {
      attempts = 0
    }
    task "end" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", file("verdict.sh")]
      }
    }
  }
}
