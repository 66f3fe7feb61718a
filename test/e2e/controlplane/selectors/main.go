// Command selectors evaluates DRA device selectors with Kubernetes' own library.
//
// It takes a file with a list of ResourceSlices, and reads one expression a line, as a JSON string. For each it
// prints a letter for every device: t (true), f (false), e (error) or c (the expression does not compile).
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"

	resourceapi "k8s.io/api/resource/v1"
	"k8s.io/dynamic-resource-allocation/cel"
)

func readDevices(path string) ([]cel.Device, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var slices resourceapi.ResourceSliceList
	if err := json.Unmarshal(text, &slices); err != nil {
		return nil, err
	}
	var devices []cel.Device
	for _, slice := range slices.Items {
		for _, device := range slice.Spec.Devices {
			devices = append(devices, cel.Device{Driver: slice.Spec.Driver, Attributes: device.Attributes,
				Capacity: device.Capacity, AllowMultipleAllocations: device.AllowMultipleAllocations})
		}
	}
	return devices, nil
}

func answer(program cel.CompilationResult, device cel.Device) byte {
	if program.Error != nil {
		return 'c'
	}
	matches, _, err := program.DeviceMatches(context.Background(), device)
	switch {
	case err != nil:
		return 'e'
	case matches:
		return 't'
	}
	return 'f'
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: selectors SLICES <EXPRESSIONS")
	}
	devices, err := readDevices(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	compiler := cel.GetCompiler(cel.Features{EnableConsumableCapacity: true})
	input := json.NewDecoder(bufio.NewReader(os.Stdin))
	for {
		var expression string
		if err := input.Decode(&expression); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		program := compiler.CompileCELExpression(expression, cel.Options{DisableCostEstimation: true})
		answers := make([]byte, len(devices))
		for i, device := range devices {
			answers[i] = answer(program, device)
		}
		fmt.Printf("%s\n", answers)
	}
}
