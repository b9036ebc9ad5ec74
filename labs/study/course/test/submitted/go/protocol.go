package main

import (
	"bufio"
	"encoding/json"
	"io"
	"os"
)

// event holds the fields of every event type.
type event struct {
	Type, Name, Key, Group                      string
	Producer                                    *string
	Records                                     []string
	ID, Now, Retention, Offset, Max             int
	Partition, Partitions, Sequence, Generation int
}

type fields map[string]any

var (
	stdin  = json.NewDecoder(os.Stdin)
	stdout = bufio.NewWriter(os.Stdout)
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// receive reads the next line, and exits when stdin closes.
func receive(v any) {
	must(stdout.Flush())
	err := stdin.Decode(v)
	if err == io.EOF {
		os.Exit(0)
	}
	must(err)
}

func command(kind string, f fields) {
	f["type"] = kind
	must(json.NewEncoder(stdout).Encode(f))
}

func reply(id int, f fields) {
	f["id"] = id
	command("reply", f)
}

func reject(id int, code string)          { reply(id, fields{"error": code}) }
func setTimer(name string, ms int)        { command("timer", fields{"name": name, "ms": ms}) }
func appendFile(file string, data []byte) { command("append", fields{"file": file, "data": data}) }
func fsync(file string)                   { command("fsync", fields{"file": file}) }
func truncate(file string, size int)      { command("truncate", fields{"file": file, "size": size}) }
func rename(file, to string)              { command("rename", fields{"file": file, "to": to}) }
func remove(file string)                  { command("delete", fields{"file": file}) }

func read(file string, position, length int) []byte {
	command("read", fields{"file": file, "position": position, "length": length})
	var result struct{ Data []byte }
	receive(&result)
	return result.Data
}

func list() map[string]int {
	command("list", fields{})
	var result struct{ Files map[string]int }
	receive(&result)
	return result.Files
}

func serve(handle func(event)) {
	for {
		var e event
		receive(&e)
		handle(e)
		command("done", fields{"id": e.ID})
	}
}
