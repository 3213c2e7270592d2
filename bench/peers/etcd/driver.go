// Measures the lock of etcd's own client for bench/run, in the modes "times", "share" and "arrive" of bench/README.md.
// Leases are reused, as in a program that runs for long.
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
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	"go.etcd.io/etcd/pkg/logutil"
)

type batch struct {
	Ops     int          `json:"ops"`
	Failed  int          `json:"failed"`
	Errors  int          `json:"errors"`
	Wall    float64      `json:"wall_us"`
	CPU     float64      `json:"cpu_us"`
	Acquire []float64    `json:"acquire_us"`
	Release []float64    `json:"release_us"`
	Held    [][2]float64 `json:"held_us"`
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Go's own monotonic clock starts with the process, so other processes could not compare its readings.
func micros() float64 {
	const clockMonotonic = 1
	var now syscall.Timespec
	syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockMonotonic, uintptr(unsafe.Pointer(&now)), 0)
	return float64(now.Nano()) / 1000
}

func processorMicros() float64 {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1000
}

type locker interface {
	Lock(context.Context) error
	Unlock(context.Context) error
}

// Lets one goroutine at a time use etcd's lock, in the order of arrival.
type behindMutex struct {
	turn chan struct{}
	lock *concurrency.Mutex
}

func (b behindMutex) Lock(ctx context.Context) error {
	b.turn <- struct{}{}
	return b.lock.Lock(ctx)
}

func (b behindMutex) Unlock(ctx context.Context) error {
	defer func() { <-b.turn }()
	return b.lock.Unlock(ctx)
}

// Each lock has its own goroutine, which goes on while `more` accepts the number of its pairs and the elapsed
// milliseconds.
func measure(locks []locker, work time.Duration, more func(int, float64) bool) batch {
	result := batch{Acquire: []float64{}, Release: []float64{}, Held: [][2]float64{}} // nil would become null
	var results sync.Mutex
	began, processor := micros(), processorMicros()
	var workers sync.WaitGroup
	workers.Add(len(locks))
	for _, lock := range locks {
		go func(lock locker) {
			defer workers.Done()
			for i := 0; more(i, (micros()-began)/1000); i++ {
				asked := micros()
				check(lock.Lock(context.Background()))
				granted := micros()
				time.Sleep(work)
				releasing := micros()
				check(lock.Unlock(context.Background()))
				released := micros()
				results.Lock()
				result.Ops++
				result.Acquire = append(result.Acquire, granted-asked)
				result.Release = append(result.Release, released-releasing)
				result.Held = append(result.Held, [2]float64{granted, releasing})
				results.Unlock()
			}
		}(lock)
	}
	workers.Wait()
	result.Wall, result.CPU = micros()-began, processorMicros()-processor
	return result
}

func newSession(client *clientv3.Client) *concurrency.Session {
	session, err := concurrency.NewSession(client)
	check(err)
	return session
}

// Each waiting request needs a lease of its own, and borrows it from this pool.
func newPool(client *clientv3.Client, name string, size int) chan *concurrency.Mutex {
	pool := make(chan *concurrency.Mutex, size)
	slots := make(chan struct{}, 128) // etcd refuses requests if thousands are pending
	var created sync.WaitGroup
	created.Add(size)
	for i := 0; i < size; i++ {
		slots <- struct{}{}
		go func() {
			defer created.Done()
			pool <- concurrency.NewMutex(newSession(client), name)
			<-slots
		}()
	}
	created.Wait()
	return pool
}

// Starts a request at each time but the last, and then returns the grants so far.
func offer(pool chan *concurrency.Mutex, times []string, work, wait time.Duration) batch {
	result := batch{Acquire: []float64{}, Held: [][2]float64{}}
	var results sync.Mutex
	request := func(arrived float64) {
		ctx, cancel := context.WithTimeout(context.Background(), wait)
		defer cancel()
		var lock *concurrency.Mutex
		select {
		case lock = <-pool:
		case <-ctx.Done():
			return
		}
		if lock.Lock(ctx) == nil {
			granted := micros()
			time.Sleep(work)
			results.Lock()
			result.Acquire = append(result.Acquire, granted-arrived)
			result.Held = append(result.Held, [2]float64{granted, micros()})
			results.Unlock()
		}
		// A Lock that times out in its first transaction can leave its key behind, which would block everyone else.
		// Unlock sets the key to "\x00" when it succeeds.
		for lock.Key() != "\x00" && lock.Unlock(context.Background()) != nil {
			time.Sleep(wait)
		}
		pool <- lock
	}
	for i, text := range times {
		at, err := strconv.ParseFloat(text, 64)
		check(err)
		time.Sleep(time.Duration(at-micros()) * time.Microsecond)
		if i < len(times)-1 {
			go request(at)
		}
	}
	results.Lock()
	defer results.Unlock()
	return result
}

func serveArrivals(pool chan *concurrency.Mutex, work, wait time.Duration) {
	fmt.Println("READY")
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<30)
	for lines.Scan() {
		check(json.NewEncoder(os.Stdout).Encode(offer(pool, strings.Fields(lines.Text()), work, wait)))
	}
}

func main() {
	mode := flag.String("mode", "times", "times, share or arrive")
	workers := flag.Int("workers", 1, "goroutines; in the mode arrive, leases")
	node := flag.String("node", "", "the URL of a member")
	prefix := flag.String("prefix", "", "of the lock's name")
	warm := flag.Int("warm", 0, "pairs before the first batch")
	work := flag.Int("work", 0, "microseconds for which each holder sleeps")
	wait := flag.Int("wait", 0, "milliseconds for which each request waits, in the mode arrive")
	local := flag.Int("local", 0, "1: in the mode share, workers first wait for a local mutex")
	flag.Parse()
	shares := *mode == "share"
	if (*mode != "times" && *mode != "arrive" && !shares) || *workers < 1 || *node == "" {
		log.Fatal("usage: driver --node URL --prefix NAME [--mode times|share|arrive] [--workers N] [--warm N] " +
			"[--work US] [--wait MS] [--local 1]")
	}
	logging := logutil.DefaultZapLoggerConfig
	check(logging.Level.UnmarshalText([]byte("error"))) // every request that times out would log a warning
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{*node}, DialTimeout: 10 * time.Second, LogConfig: &logging})
	check(err)
	if *mode == "arrive" {
		serveArrivals(newPool(client, *prefix, *workers), time.Duration(*work)*time.Microsecond, time.Duration(*wait)*time.Millisecond)
		return
	}
	session := newSession(client)
	locks := make([]locker, *workers)
	common := behindMutex{make(chan struct{}, 1), concurrency.NewMutex(session, *prefix)}
	for i := range locks {
		if shares && *local != 0 {
			locks[i] = common
		} else if shares {
			// The lease identifies the holder, so workers with the same lease would not exclude each other.
			locks[i] = concurrency.NewMutex(newSession(client), *prefix)
		} else {
			locks[i] = concurrency.NewMutex(session, *prefix+strconv.Itoa(i))
		}
	}
	measure(locks[:1], 0, func(i int, _ float64) bool { return i < *warm })
	fmt.Println("READY")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		number, err := strconv.Atoi(lines.Text())
		check(err)
		more := func(i int, _ float64) bool { return i < number }
		if shares {
			more = func(_ int, ms float64) bool { return ms < float64(number) }
		}
		check(json.NewEncoder(os.Stdout).Encode(measure(locks, time.Duration(*work)*time.Microsecond, more)))
	}
}
