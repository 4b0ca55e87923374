//! Streams a text file as UTF-8 with `\n` as its only line end.

use std::io::{self, BufRead as _, BufReader, Read};

use encoding_rs::{Decoder, DecoderResult, Encoding};

/// Why the stream has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StreamEnd {
    EndOfFile,
    /// The bytes on this line are not valid in the encoding.
    Malformed {
        line: u64,
    },
    /// `allowance_bytes` is used up.
    Allowance,
}

/// A decoded file. Its last line always has a line end.
pub(crate) struct DecodedText<R> {
    file: BufReader<R>,
    decoder: Decoder,
    chunk: io::Cursor<Vec<u8>>,
    lines: u64,
    follows_carriage_return: bool,
    /// How the stream ends after the current chunk.
    pending_end: Option<StreamEnd>,
    /// Set once a read has returned no bytes.
    pub(crate) end: Option<StreamEnd>,
    /// The stream ends after about this many more bytes. A reader bounds its buffers with it.
    pub(crate) allowance_bytes: usize,
}

impl<R: Read> DecodedText<R> {
    pub(crate) fn new(file: R, encoding: &'static Encoding) -> Self {
        Self {
            file: BufReader::new(file),
            decoder: encoding.new_decoder_with_bom_removal(),
            chunk: io::Cursor::default(),
            lines: 0,
            follows_carriage_return: false,
            pending_end: None,
            end: None,
            allowance_bytes: usize::MAX,
        }
    }

    fn decode_chunk(&mut self) -> io::Result<()> {
        let bytes = self.file.fill_buf()?;
        let is_last = bytes.is_empty();
        let mut decoded = String::with_capacity(3 * bytes.len() + 16);
        let (result, read) = self.decoder.decode_to_string_without_replacement(bytes, &mut decoded, is_last);
        self.file.consume(read);
        let rest = decoded.strip_prefix('\n').filter(|_| self.follows_carriage_return).unwrap_or(&decoded);
        let mut text = rest.replace("\r\n", "\n").replace('\r', "\n");
        if !decoded.is_empty() {
            self.follows_carriage_return = decoded.ends_with('\r');
        }
        self.lines += text.matches('\n').count() as u64;
        if matches!(result, DecoderResult::Malformed(..)) {
            self.pending_end = Some(StreamEnd::Malformed { line: self.lines + 1 });
        } else if is_last {
            text.push('\n');
            self.pending_end = Some(StreamEnd::EndOfFile);
        }
        self.chunk = io::Cursor::new(text.into_bytes());
        Ok(())
    }
}

impl<R: Read> Read for DecodedText<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.allowance_bytes == 0 {
            self.end = Some(StreamEnd::Allowance);
            return Ok(0);
        }
        while self.chunk.fill_buf()?.is_empty() {
            if self.pending_end.is_some() {
                self.end = self.pending_end;
                return Ok(0);
            }
            self.decode_chunk()?;
        }
        let read = self.chunk.read(buffer)?;
        self.allowance_bytes = self.allowance_bytes.saturating_sub(read);
        Ok(read)
    }
}
