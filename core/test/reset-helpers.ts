// Vitest runs this before each test file. Files that share a worker share the product code, and each gets its own test
// helpers, whose hooks and temporary directories belong to one file.
import { vi } from 'vitest';

vi.resetModules();
