import { errorResponse, type Loose } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import type { Api, Fields, RequestOf, ResponseInput } from '../../protocol/schema.ts';
import { type Answer, type Handler, NoResponse } from '../dispatch/handler.ts';
import type { RequestCall } from '../requests/request-call.ts';
import { Access } from '../security/access.ts';
import type { Authorizer, Need } from '../security/authorizer.ts';
import type { NodeServices } from '../services.ts';

/**
 * A guard authorizes the requests of one API, so that the handler need not know about ACLs. It passes the authorized
 * part of a request to the handler. For the rest it returns the same errors as Kafka's KafkaApis and ControllerApis.
 *
 * Invariant: without an authorizer no guard is installed (`guarded`), so authorization costs nothing. Fetch and
 * ShareFetch sessions use partitions that the request does not name, so those handlers check `call.access` themselves.
 */
export interface Guard {
  readonly api: Handler['api'];
  /** For the table in core/docs/apis.md. */
  readonly needs: readonly Need[];
  /** A remark for that table. */
  readonly note: string;
  // biome-ignore lint/suspicious/noExplicitAny: typed where it is made, by guardOf
  readonly ask: (access: any, request: any, next: (request: any) => any, call: RequestCall, node: any) => any;
}

/** A response whose fields may be omitted. */
type Told<A> = Loose<ResponseInput<A>> | Answer<A>;

type Ask<N extends Need, Services, Req extends Fields, Res extends Fields> = (
  access: Access<N>,
  request: RequestOf<Api<Req, Res>>,
  /** Calls the handler. */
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

/** Creates the guard of an API that requires one operation on the cluster. */
export function clusterGuardOf<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  need: Extract<Need, `${string} CLUSTER`>,
): Guard {
  return guardOf(api, [need], (access, request, next, call) =>
    access.mayOnCluster(need) ? next(request) : refusal(api, request, call, ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
  );
}

/** Creates the guard of an API that requires no authorization. */
export function openGuardOf<Req extends Fields, Res extends Fields>(api: Api<Req, Res>, note = ''): Guard {
  return guardOf(api, [], (_access, request, next) => next(request), note);
}

/** Builds the response for a request that is rejected as a whole. */
export function refusal<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  request: RequestOf<Api<Req, Res>>,
  { apiVersion }: RequestCall,
  errorCode: number,
): Loose<ResponseInput<Api<Req, Res>>> {
  return errorResponse(api.key, request, apiVersion, errorCode) as Loose<ResponseInput<Api<Req, Res>>>;
}

/** Transforms the handler's response. `NoResponse` is passed through. */
export function changed<A>(
  answer: Answer<A> | Promise<Answer<A>>,
  change: (answer: ResponseInput<A>) => Told<A>,
): Told<A> | Promise<Told<A>> {
  const apply = (each: Answer<A>): Told<A> => (each instanceof NoResponse ? each : change(each));
  return answer instanceof Promise ? answer.then(apply) : apply(answer);
}

/** Wraps each handler in its guard. Without an authorizer, returns the handlers unchanged. */
export function guarded<Services extends NodeServices>(
  handlers: readonly Handler<Services>[],
  guards: readonly Guard[],
  authorizer: Authorizer | null,
): readonly Handler<Services>[] {
  if (authorizer === null) return handlers;
  const byKey = new Map(guards.map((each) => [each.api.key, each]));
  return handlers.map((handler) => {
    const guard = byKey.get(handler.api.key);
    // Fail closed: an API without a guard must not be served.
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
