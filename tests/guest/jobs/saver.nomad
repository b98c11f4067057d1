# Tasks that note each signal, and need 8 seconds to save after their own. signal_checks.sh packs the image.
locals {
  script = <<END
note() { echo $1 >>$NOMAD_ALLOC_DIR/data/$NOMAD_TASK_NAME.notes; }
trap 'note TERM' TERM
trap 'note USR1; sleep 8; note saved; exit' USR1
note began
while :; do sleep 1000 & wait; done
END
}

job "saver" {
  group "g" {
    dynamic "task" {
      for_each = ["exec", "raw_exec"]
      labels   = [task.value]
      content {
        driver       = task.value
        kill_signal  = "SIGUSR1"
        kill_timeout = "25s"
        config {
          command = "/bin/sh"
          args    = ["-c", local.script]
        }
        resources { memory = 32 }
      }
    }
    task "hasty" {
      driver       = "raw_exec"
      kill_signal  = "SIGUSR1"
      kill_timeout = "5s"
      config {
        command = "/bin/sh"
        args    = ["-c", local.script]
      }
      resources { memory = 32 }
    }
    task "container" {
      driver       = "docker"
      kill_signal  = "SIGUSR1"
      kill_timeout = "25s"
      artifact {
        source = "file:///srv/shell.tar"
        options { archive = false }
      }
      config {
        image        = "shell:1"
        load         = "shell.tar"
        command      = "sh"
        args         = ["-c", "sleep 20 & sleep 1; kill $!; wait $!; echo $? >/alloc/data/killed; ${local.script}"]
        security_opt = ["no-new-privileges"]
      }
      resources { memory = 32 }
    }
  }
}
