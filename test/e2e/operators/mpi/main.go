// Command mpi runs the MPI operator's controller on the cluster of $KUBECONFIG. The operator's own command also
// listens on port 8080 of every interface, and has no flag to change that.
package main

import (
	"context"
	"log"
	"os"

	"github.com/kubeflow/mpi-operator/cmd/mpi-operator/app/options"
	"github.com/kubeflow/mpi-operator/pkg/client/clientset/versioned"
	"github.com/kubeflow/mpi-operator/pkg/client/informers/externalversions"
	"github.com/kubeflow/mpi-operator/pkg/controller"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

func main() {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		log.Fatal(err)
	}
	ctx, client, mpiClient := context.Background(), kubernetes.NewForConfigOrDie(config), versioned.NewForConfigOrDie(config)
	builtIn, custom := informers.NewSharedInformerFactory(client, 0), externalversions.NewSharedInformerFactory(mpiClient, 0)
	core := builtIn.Core().V1()
	operator, err := controller.NewMPIJobController(ctx, client, mpiClient, nil, nil, core.ConfigMaps(), core.Secrets(),
		core.Services(), builtIn.Batch().V1().Jobs(), core.Pods(), builtIn.Scheduling().V1().PriorityClasses(),
		custom.Kubeflow().V2beta1().MPIJobs(), &options.ServerOption{ControllerRateLimit: 10, ControllerBurst: 100})
	if err != nil {
		log.Fatal(err)
	}
	builtIn.Start(ctx.Done())
	custom.Start(ctx.Done())
	log.Fatal(operator.Run(2, ctx.Done()))
}
