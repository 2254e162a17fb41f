// Jint reads an imported binding with a recursive tail call, so this constant has its own file.
export const STEP = 3;
