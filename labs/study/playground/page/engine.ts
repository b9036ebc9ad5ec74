/** The interface of `reports/page/script/engine.js`, which starts a program in a worker. */
export type Engine = {
  start<Request, Response>(
    program: string,
    handlers: { readonly onMessage: (response: Response) => void; readonly onError: (message: string) => void },
  ): Promise<RunningProgram<Request>>;
};

/** The same script, for a caller that starts the worker itself. */
export type EngineParts = {
  parts(): Promise<{ readonly script: Uint8Array; readonly files: Readonly<Record<string, Uint8Array>> }>;
};

/** The page's local storage. `set` returns whether the value will survive a reload. */
export type PageStorage = { get(name: string): string | null; set(name: string, value: string): boolean };

export type RunningProgram<Request> = { post(request: Request): void; end(): void };
