/** The entry point of the view bundle. The study page's scripts get these exports from `engine.view()`. */
/** @public */
export { showExperiment } from './experiment.tsx';
/** @public */
export { FrontDemo } from './front-demo.tsx';
/** @public */
export { showPlanner } from './planner.tsx';
/** @public */
export { openPlayground } from './playground-page.tsx';
/** @public */
export { StoryPlayer, StoryRunner } from './story-player.tsx';
