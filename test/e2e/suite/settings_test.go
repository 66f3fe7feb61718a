package suite

import (
	"cmp"
	"log"
	"os"
	"strconv"
)

func positiveSetting(name, fallback string) int {
	n, err := strconv.Atoi(cmp.Or(os.Getenv(name), fallback))
	if err != nil || n < 1 {
		log.Fatalf("%s must be a positive number", name)
	}
	return n
}
