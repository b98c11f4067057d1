exit $NOMAD_META_code
