job "consul" {
  type = "batch"

  group "group" {
    restart { attempts = 0 }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "task" {
      driver = "raw_exec"
      config {
        command = "/bin/cat"
        args    = ["local/out"]
      }
      template {
        destination = "local/out"
        data        = <<-END
          pairs={{ range ls "shop" }}{{ .Key }} {{ .Value }} {{ .Flags }} {{ .LockIndex }}{{ end }}
          tagged={{ range service "db" }}{{ .ServiceTaggedAddresses.wan.Address }}{{ end }}
          connect={{ range connect "db" }}{{ .Port }}{{ end }}
          by_port={{ range $port, $all := service "db" | byPort }}{{ $port }} {{ len $all }}{{ end }}
          leaf={{ with caLeaf "db" }}{{ .Service }} {{ .PrivateKeyPEM | sprig_contains "KEY" }}{{ end }}
          roots={{ range caRoots }}{{ .Active }} {{ .RootCertPEM | sprig_trunc 10 }}{{ end }}
          node={{ (node).Node.Node }}
          range={{ range 3 }}{{ . }}{{ end }} {{ range $i := 0 }}x{{ else }}none{{ end }}
          else_with={{ with "" }}a{{ else with "b" }}{{ . }}{{ else }}c{{ end }}
          regex={{ sprig_regexFind "[a-z]+" "12ab3" }} {{ sprig_regexFindAll "a*" "baaac" -1 }} {{ sprig_regexSplit "z+" "pizza" -1 }}
          replace={{ sprig_regexReplaceAll "a(x*)b" "-axb-" "$1" }} {{ sprig_regexReplaceAllLiteral "a" "ba" "$1" }} {{ sprig_regexQuoteMeta "1.2" }}
          parts={{ sprig_substr 1 3 "hello" }} {{ sprig_abbrev 5 "hello world" }} {{ (sprig_split "," "a,b")._1 }} {{ sprig_plural "a" "b" 2 }}
          paths={{ sprig_base "a/b.c" }} {{ sprig_dir "a/b.c" }} {{ sprig_ext "a/b.c" }} {{ sprig_isAbs "/a" }}
          case={{ sprig_snakecase "HTTPServer name" }} {{ sprig_kebabcase "FirstName" }} {{ sprig_camelcase "http_server" }}
          fractions={{ sprig_addf 0.1 0.2 }} {{ sprig_divf 1 4 }} {{ sprig_round 1.256 2 }} {{ sprig_floor "1.5" }} {{ sprig_add1 1 }}
          ranges={{ sprig_untilStep 1 6 2 }} {{ sprig_seq 3 }} {{ sprig_seq 2 -1 }} {{ sprig_seq 0 2 5 }}
          lists={{ $l := sprig_list 1 2 3 }}{{ sprig_prepend $l 0 }} {{ sprig_without $l 2 }} {{ sprig_slice $l 1 }} {{ sprig_any 0 1 }}
          maps={{ $m := sprig_dict "a" (sprig_dict "b" 1) "c" "<" }}{{ sprig_dig "a" "b" 0 $m }} {{ sprig_omit $m "a" | sprig_toRawJson }} {{ sprig_pluck "c" $m }}
          kinds={{ sprig_kindOf $m }} {{ sprig_typeOf $l }} {{ sprig_kindIs "string" "" }} {{ sprig_deepEqual $l $l }}
        END
      }
    }
  }
}
