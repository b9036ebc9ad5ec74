import { ErrorCode } from '../../protocol/errors.ts';
import type { Api, Fields, RequestOf, ResponseInput } from '../../protocol/schema.ts';
import { type Answer, type Handler, NoResponse } from '../dispatch/handler.ts';
import { errorResponse, type Loose } from '../requests/error-responses.ts';
import type { RequestCall } from '../requests/request-call.ts';
import { Access } from '../security/access.ts';
import type { Authorizer, Need } from '../security/authorizer.ts';
import type { NodeServices } from '../services.ts';

/**
 * Who may ask an API what: it stands before the handler, which knows nothing of rules. It gives the handler what the caller may ask for, and answers the rest
 * itself, in the words of Apache Kafka's KafkaApis and ControllerApis.
 *
 * Invariant: without an authorizer no guard is there at all (`guarded`), so that nothing is paid for it.
 * Where a request does not name everything that it uses (sessions of Fetch and ShareFetch), the handler asks `call.access`.
 */
export interface Guard {
  readonly api: Handler['api'];
  /** For the table in core/docs/apis.md. */
  readonly needs: readonly Need[];
  /** What the list does not say. */
  readonly note: string;
  // biome-ignore lint/suspicious/noExplicitAny: typed where it is made, by guardOf
  readonly ask: (access: any, request: any, next: (request: any) => any, call: RequestCall, node: any) => any;
}

/** An answer, of which parts may be left out. */
type Told<A> = Loose<ResponseInput<A>> | Answer<A>;

type Ask<N extends Need, Services, Req extends Fields, Res extends Fields> = (
  access: Access<N>,
  request: RequestOf<Api<Req, Res>>,
  /** The handler. */
  next: (request: RequestOf<Api<Req, Res>>) => Answer<Api<Req, Res>> | Promise<Answer<Api<Req, Res>>>,
  call: RequestCall,
  node: Services,
) => Told<Api<Req, Res>> | Promise<Told<Api<Req, Res>>>;

export function guardOf<const N extends Need, Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  needs: readonly N[],
  ask: Ask<N, NodeServices, Req, Res>,
  note = '',
): Guard {
  return { api, needs, note, ask };
}

/** Of an API that takes one right on the cluster as a whole. */
export function clusterGuardOf<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  need: Extract<Need, `${string} CLUSTER`>,
): Guard {
  return guardOf(api, [need], (access, request, next, call) =>
    access.mayOnCluster(need) ? next(request) : refusal(api, request, call, ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
  );
}

/** Of an API that everybody may ask. */
export function openGuardOf<Req extends Fields, Res extends Fields>(api: Api<Req, Res>, note = ''): Guard {
  return guardOf(api, [], (_access, request, next) => next(request), note);
}

/** The whole answer when nothing of the request is done. */
export function refusal<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  request: RequestOf<Api<Req, Res>>,
  { apiVersion }: RequestCall,
  errorCode: number,
): Loose<ResponseInput<Api<Req, Res>>> {
  return errorResponse(api.key, request, apiVersion, errorCode) as Loose<ResponseInput<Api<Req, Res>>>;
}

/** Adds to the handler's answer, or takes from it. Where there is none, there is nothing to add to. */
export function changed<A>(
  answer: Answer<A> | Promise<Answer<A>>,
  change: (answer: ResponseInput<A>) => Told<A>,
): Told<A> | Promise<Told<A>> {
  const apply = (each: Answer<A>): Told<A> => (each instanceof NoResponse ? each : change(each));
  return answer instanceof Promise ? answer.then(apply) : apply(answer);
}

/** The handlers, each behind its guard; as they are when there is no authorizer. */
export function guarded<Services extends NodeServices>(
  handlers: readonly Handler<Services>[],
  guards: readonly Guard[],
  authorizer: Authorizer | null,
): readonly Handler<Services>[] {
  if (authorizer === null) return handlers;
  const byKey = new Map(guards.map((each) => [each.api.key, each]));
  return handlers.map((handler) => {
    const guard = byKey.get(handler.api.key);
    // An API that nobody thought of is nobody's.
    if (guard === undefined) throw new Error(`${handler.api.name} has no guard`);
    return {
      ...handler,
      handle: (node, request, call) => {
        const access = new Access(authorizer, call.connection);
        const known = { ...call, access };
        return guard.ask(access, request, (allowed) => handler.handle(node, allowed, known), call, node);
      },
    };
  });
}
