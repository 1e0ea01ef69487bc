// Package kubernetes checks the manifests against Kubernetes' API types. It is a module of its
// own, so that the root module does not depend on them.
package kubernetes

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"strconv"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
)

// decode refuses unknown, doubled and wrongly capitalised fields, as kubectl does.
func decode(text []byte) (objects []runtime.Object, err error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), batchv1.AddToScheme(scheme)); err != nil {
		return nil, err
	}
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	for document := range bytes.SplitSeq(text, []byte("\n---\n")) {
		object, _, err := decoder.Decode(document, nil, nil)
		if err != nil {
			return nil, err
		}
		objects = append(objects, object)
	}
	return objects, nil
}

func TestManifests(t *testing.T) {
	shardsText, errShards := os.ReadFile("shards.yaml")
	mergeText, errMerge := os.ReadFile("merge.yaml")
	objects, err := decode(slices.Concat(shardsText, []byte("\n---\n"), mergeText))
	if err := errors.Join(errShards, errMerge, err); err != nil {
		t.Fatal(err)
	}
	if _, err := decode(bytes.Replace(shardsText, []byte("completionMode"), []byte("completionmode"), 1)); err == nil {
		t.Error("the decoder accepts an unknown field")
	}
	claim, shards, merge := objects[0].(*corev1.PersistentVolumeClaim), objects[1].(*batchv1.Job), objects[2].(*batchv1.Job)
	container := shards.Spec.Template.Spec.Containers[0]
	if *shards.Spec.CompletionMode != batchv1.IndexedCompletion || claim.Spec.AccessModes[0] != corev1.ReadWriteMany {
		t.Error("the shards need an Indexed Job and a volume that all of them can write")
	}
	if want := (corev1.EnvVar{Name: "SHARDS", Value: strconv.Itoa(int(*shards.Spec.Completions))}); !slices.Contains(container.Env, want) {
		t.Errorf("SHARDS is not the number of completions, %s", want.Value)
	}
	rules := shards.Spec.PodFailurePolicy.Rules
	if rules[0].Action != batchv1.PodFailurePolicyActionIgnore || rules[0].OnPodConditions[0].Type != corev1.DisruptionTarget ||
		rules[1].Action != batchv1.PodFailurePolicyActionFailJob || *rules[1].OnExitCodes.ContainerName != container.Name {
		t.Errorf("the failure policy is %v", rules)
	}
	if codes := rules[1].OnExitCodes.Values; !slices.Equal(codes, []int32{64}) || *shards.Spec.BackoffLimitPerIndex == 0 {
		t.Errorf("the Job gives up on the exit statuses %v; only bad input (64) must not be repeated", codes)
	}
	for _, job := range []*batchv1.Job{shards, merge} {
		pod := job.Spec.Template.Spec
		if pod.RestartPolicy != corev1.RestartPolicyNever || pod.Containers[0].Image != container.Image {
			t.Errorf("%s: restart policy %s, image %s", job.Name, pod.RestartPolicy, pod.Containers[0].Image)
		}
		for _, mount := range pod.Containers[0].VolumeMounts {
			at := slices.IndexFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })
			if at < 0 || pod.Volumes[at].ConfigMap == nil && pod.Volumes[at].PersistentVolumeClaim.ClaimName != claim.Name {
				t.Errorf("%s mounts %s, which the manifests do not define", job.Name, mount.Name)
			}
		}
	}
}
