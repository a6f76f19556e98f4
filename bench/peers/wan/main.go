// Routes IPv4 packets between TUN devices, one for each site, and delays and drops them as a wide-area network would.
// Site N has the device siteN and the addresses 10.77.N.x. It works on kernels without netem.
package main

import (
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	sites      = 3
	headerSize = 20
	siteOffset = 18 // the third byte of the destination address
	mtu        = 1500
	queueSize  = 10000
)

type packet struct {
	data []byte
	due  time.Time
}

func main() {
	var roundTrips [sites][sites]time.Duration
	flag.DurationVar(&roundTrips[0][1], "rtt01", 0, "the round trip between sites 0 and 1")
	flag.DurationVar(&roundTrips[0][2], "rtt02", 0, "the round trip between sites 0 and 2")
	flag.DurationVar(&roundTrips[1][2], "rtt12", 0, "the round trip between sites 1 and 2")
	loss := flag.Float64("loss", 0, "the percentage of packets that are lost, in each direction")
	flag.Parse()

	var devices [sites]*os.File
	for site := range devices {
		device, err := openTun(fmt.Sprint("site", site))
		if err != nil {
			log.Fatalf("cannot create the device of site %d: %v", site, err)
		}
		devices[site] = device
	}
	for from, device := range devices {
		var links [sites]chan packet
		var delays [sites]time.Duration
		for to := range links {
			links[to] = make(chan packet, queueSize)
			delays[to] = roundTrips[min(from, to)][max(from, to)] / 2
			go deliver(links[to], devices[to])
		}
		go route(device, links, delays, *loss)
	}
	select {}
}

func openTun(name string) (*os.File, error) {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	request, err := unix.NewIfreq(name)
	if err != nil {
		return nil, err
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}

func route(device *os.File, links [sites]chan packet, delays [sites]time.Duration, loss float64) {
	for {
		data := make([]byte, mtu)
		size, err := device.Read(data)
		if err != nil {
			log.Fatal(err)
		}
		to := data[siteOffset]
		if size >= headerSize && data[0]>>4 == 4 && to < sites && 100*rand.Float64() >= loss {
			links[to] <- packet{data[:size], time.Now().Add(delays[to])}
		}
	}
}

func deliver(link <-chan packet, device *os.File) {
	for next := range link {
		time.Sleep(time.Until(next.due))
		if _, err := device.Write(next.data); err != nil {
			log.Print(err)
		}
	}
}
