// SPDX-License-Identifier: MPL-2.0

// Renders the template in $BENCH_TEMPLATE with Go's text/template, for template_bench.cpp to compare with.
// The argument is the number of instances and of keys, which are those of known_of() there. Prints the
// microseconds of one rendering in a line, and then the rendered text.
package main

import (
	"bytes"
	"fmt"
	"log"
	"os"
	"sort"
	"strconv"
	"strings"
	"text/template"
	"time"
)

type instance struct {
	Node, Address string
	Port          int
	Tags          []string
}

type pair struct{ Key, Value string }

func functions(count int) template.FuncMap {
	var instances []*instance
	var pairs []*pair
	for i := 0; i < count; i++ {
		address := fmt.Sprintf("10.0.%d.%d", i/250, i%250)
		instances = append(instances, &instance{fmt.Sprint("node-", i), address, 20000 + i, []string{"http", "v1"}})
		pairs = append(pairs, &pair{fmt.Sprint("db/", 10000+i), address})
	}
	// Sorted once and not timed; the function `service` of the engine in C++ filters and sorts in each rendering.
	sort.Slice(instances, func(a, b int) bool { return instances[a].Node < instances[b].Node })
	return template.FuncMap{
		"service":      func(string) []*instance { return instances },
		"tree":         func(string) []*pair { return pairs },
		"keyOrDefault": func(string, string) string { return "8080" },
		"toUpper":      strings.ToUpper,
		"join":         func(between string, all []string) string { return strings.Join(all, between) },
		"replaceAll":   func(from, to, text string) string { return strings.ReplaceAll(text, from, to) },
	}
}

// The median of nine batches of 20 ms.
func microseconds(work func()) float64 {
	var batches []float64
	for len(batches) < 9 {
		start, done := time.Now(), 0
		for ; time.Since(start) < 20*time.Millisecond; done++ {
			work()
		}
		batches = append(batches, time.Since(start).Seconds()*1e6/float64(done))
	}
	sort.Float64s(batches)
	return batches[len(batches)/2]
}

func main() {
	count, err := strconv.Atoi(os.Args[len(os.Args)-1])
	if err != nil {
		log.Fatal(err)
	}
	parsed := template.Must(template.New("").Funcs(functions(count)).Parse(os.Getenv("BENCH_TEMPLATE")))
	var text bytes.Buffer
	each := microseconds(func() {
		text.Reset()
		if err := parsed.Execute(&text, nil); err != nil {
			log.Fatal(err)
		}
	})
	fmt.Printf("%f\n%s", each, text.String())
}
