type      = "csi"
id        = "data"
name      = "disk-1"
plugin_id = "disks"
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
