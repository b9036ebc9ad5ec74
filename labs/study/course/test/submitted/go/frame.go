package main

import (
	"encoding/binary"
	"hash/crc32"
)

const headerSize = 8

// frame returns a checksum, a length and the payload. The checksum covers the length, so zeros are invalid.
func frame(payload []byte) []byte {
	b := append(make([]byte, headerSize), payload...)
	binary.BigEndian.PutUint32(b[4:], uint32(len(payload)))
	binary.BigEndian.PutUint32(b, crc32.ChecksumIEEE(b[4:]))
	return b
}

// scan visits the frames before the first invalid one, and returns their total size.
func scan(data []byte, visit func(position int, payload []byte)) int {
	position := 0
	for len(data)-position >= headerSize {
		b := data[position:]
		size := headerSize + int(binary.BigEndian.Uint32(b[4:]))
		if size > len(b) || crc32.ChecksumIEEE(b[4:size]) != binary.BigEndian.Uint32(b) {
			break
		}
		visit(position, b[headerSize:size])
		position += size
	}
	return position
}

// recoverFile visits the valid frames, truncates the rest, and makes the result durable.
func recoverFile(file string, size int, visit func(position int, payload []byte)) int {
	if size == 0 {
		return 0
	}
	valid := scan(read(file, 0, size), visit)
	if valid < size {
		truncate(file, valid)
	}
	fsync(file)
	return valid
}
