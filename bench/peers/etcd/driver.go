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
	"sync"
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

// Each lock has its own goroutine, which fills its own part of the results.
func measure(locks []*concurrency.Mutex, pairs int) batch {
	total := pairs * len(locks)
	result := batch{Ops: total, Acquire: make([]float64, total), Release: make([]float64, total)}
	began, processor := time.Now(), processorMicros()
	var workers sync.WaitGroup
	workers.Add(len(locks))
	for worker, lock := range locks {
		go func(first int, lock *concurrency.Mutex) {
			defer workers.Done()
			for i := first; i < first+pairs; i++ {
				asked := time.Now()
				check(lock.Lock(context.Background()))
				result.Acquire[i] = microsSince(asked)
				asked = time.Now()
				check(lock.Unlock(context.Background()))
				result.Release[i] = microsSince(asked)
			}
		}(worker*pairs, lock)
	}
	workers.Wait()
	result.Wall, result.CPU = microsSince(began), processorMicros()-processor
	return result
}

func main() {
	mode := flag.String("mode", "times", "only times")
	workers := flag.Int("workers", 1, "each has its own lock")
	node := flag.String("node", "", "the URL of a member")
	prefix := flag.String("prefix", "", "of the lock's name")
	warm := flag.Int("warm", 0, "pairs before the first batch")
	flag.Parse()
	if *mode != "times" || *workers < 1 || *node == "" {
		log.Fatal("usage: driver --node URL --prefix NAME [--workers N] [--warm N]")
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{*node}, DialTimeout: 10 * time.Second})
	check(err)
	session, err := concurrency.NewSession(client)
	check(err)
	locks := make([]*concurrency.Mutex, *workers)
	for i := range locks {
		locks[i] = concurrency.NewMutex(session, *prefix+strconv.Itoa(i))
	}
	measure(locks[:1], *warm)
	fmt.Println("READY")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		pairs, err := strconv.Atoi(lines.Text())
		check(err)
		check(json.NewEncoder(os.Stdout).Encode(measure(locks, pairs)))
	}
}
