/** Why a kind of fault has no point in a service. Kinds with the same reason share one line of the result. */

export const NO_POINT = 'Nothing that the service does gives it a point.';
export const NO_CALLS = 'No request to a dependency was seen while the service handled a message.';
export const NO_WORK = 'No request to a dependency and no output was seen while the service handled a message.';
export const NO_OUTPUT = 'The service publishes nothing in a run without faults.';
export const NO_INPUT = 'It needs a service that consumes the messages of mqlab, which --send does not give.';
export const NO_GROUP = 'It needs a consumer that shares its messages with other instances.';
