// Measures the lock of etcd's own client for bench/run, in the mode "times" of bench/README.md. All locks share one
// lease, as in a program that runs for long.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"strconv"
	"syscall"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

type batch struct {
	Ops      int       `json:"ops"`
	Failed   int       `json:"failed"`
	Errors   int       `json:"errors"`
	Overlaps int       `json:"overlaps"`
	Wall     float64   `json:"wall_us"`
	CPU      float64   `json:"cpu_us"`
	Acquire  []float64 `json:"acquire_us"`
	Release  []float64 `json:"release_us"`
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func microsSince(began time.Time) float64 {
	return float64(time.Since(began).Nanoseconds()) / 1000
}

func processorMicros() float64 {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1000
}

func measure(lock *concurrency.Mutex, pairs int) batch {
	result := batch{Ops: pairs}
	began, processor := time.Now(), processorMicros()
	for i := 0; i < pairs; i++ {
		asked := time.Now()
		check(lock.Lock(context.Background()))
		result.Acquire = append(result.Acquire, microsSince(asked))
		asked = time.Now()
		check(lock.Unlock(context.Background()))
		result.Release = append(result.Release, microsSince(asked))
	}
	result.Wall, result.CPU = microsSince(began), processorMicros()-processor
	return result
}

func main() {
	mode := flag.String("mode", "times", "only times")
	workers := flag.Int("workers", 1, "only 1")
	node := flag.String("node", "", "the URL of a member")
	prefix := flag.String("prefix", "", "of the lock's name")
	warm := flag.Int("warm", 0, "pairs before the first batch")
	flag.Parse()
	if *mode != "times" || *workers != 1 || *node == "" {
		log.Fatal("usage: driver --node URL --prefix NAME [--warm N]")
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{*node}, DialTimeout: 10 * time.Second})
	check(err)
	session, err := concurrency.NewSession(client)
	check(err)
	lock := concurrency.NewMutex(session, *prefix+"0")
	measure(lock, *warm)
	fmt.Println("READY")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		pairs, err := strconv.Atoi(lines.Text())
		check(err)
		check(json.NewEncoder(os.Stdout).Encode(measure(lock, pairs)))
	}
}
