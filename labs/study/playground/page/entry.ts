/** The entry point of the view bundle. The study page's scripts get these exports from `engine.view()`. */
export { showExperiment } from './experiment.tsx';
export { FrontDemo } from './front-demo.tsx';
export { showPlanner } from './planner.tsx';
export { openPlayground } from './playground-page.tsx';
export { StoryPlayer, StoryRunner } from './story-player.tsx';
