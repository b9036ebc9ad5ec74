/** The interface of `reports/page/script/engine.js`, which starts a program in a worker. */
export type Engine = {
  start<Request, Response>(
    program: string,
    handlers: { readonly onMessage: (response: Response) => void; readonly onError: (message: string) => void },
  ): Promise<RunningProgram<Request>>;
};

export type RunningProgram<Request> = { post(request: Request): void; end(): void };
